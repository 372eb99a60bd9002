/*
 * dl_iterate_phdr(3), _GNU_SOURCE.
 */
#ifndef FOREWARN_PROGRAM_CODE_H
#define FOREWARN_PROGRAM_CODE_H

/* MADV_DONTNEED (madvise(2)) for the program's own code; -1 and errno if that fails. */
int clinux_leave_code(void);

#endif
