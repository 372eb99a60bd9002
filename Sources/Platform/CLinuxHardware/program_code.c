#define _GNU_SOURCE
#include "program_code.h"

#include <link.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/mman.h>
#include <unistd.h>

/* The first object is the program itself (dl_iterate_phdr(3)). Only what is executable and not writable is left as it is in the
 * file: what the dynamic linker has written into the other segments would be lost. */
static int leave_program(struct dl_phdr_info *object, size_t size, void *result) {
    (void)size;
    uintptr_t page = (uintptr_t)sysconf(_SC_PAGESIZE);
    for (int index = 0; index < object->dlpi_phnum; index++) {
        const ElfW(Phdr) *segment = &object->dlpi_phdr[index];
        if (segment->p_type != PT_LOAD || !(segment->p_flags & PF_X) || segment->p_flags & PF_W) { continue; }
        uintptr_t start = object->dlpi_addr + segment->p_vaddr;
        uintptr_t first = (start + page - 1) & ~(page - 1);
        uintptr_t end = (start + segment->p_memsz) & ~(page - 1);
        if (end > first && madvise((void *)first, end - first, MADV_DONTNEED) != 0) { *(int *)result = -1; }
    }
    return 1;
}

int clinux_leave_code(void) {
    int result = 0;
    dl_iterate_phdr(leave_program, &result);
    return result;
}
