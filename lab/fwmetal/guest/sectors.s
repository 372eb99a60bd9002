# A boot sector that writes one numbered sector a second to its IDE disk, and otherwise halts.
#
# Sector N holds N and an identifier of the boot, as 16-bit words. After the flush, both are sent to the serial port as
# "<NNNNBBBB" in hexadecimal. Each boot continues at the first empty sector, so a stale disk repeats a number.
        .code16
        .intel_syntax noprefix
        .set BUFFER, 0x8000
        .set SECTORS, 0x8000
        .set IDE_DATA, 0x1f0
        .set IDE_STATUS, 0x1f7
        .set IDE_READ, 0x20
        .set IDE_WRITE, 0x30
        .set IDE_FLUSH, 0xe7
        .set SERIAL, 0x3f8

        .macro put port, value
        mov dx, \port
        mov al, \value
        out dx, al
        .endm

        cli
        cld
        xor ax, ax
        mov ds, ax
        mov es, ax
        mov ss, ax
        mov sp, 0x7000
        rdtsc
        shr eax, 8
        mov [boot], ax

        # Each interrupt is expensive in nested emulation: stop the interval timer, and run the RTC at 2 Hz.
        mov dword ptr [0x70 * 4], offset on_clock
        mov dword ptr [0x76 * 4], offset on_disk
        put 0x43, 0x30
        put 0x40, 1
        put 0x40, 0
        put 0x70, 0x0a
        put 0x71, 0x2f
        put 0x70, 0x0b
        put 0x71, 0x42
        put 0x70, 0x0c
        # Unmask only the RTC and the disk.
        put 0x21, 0xfb
        put 0xa1, 0xbe
        put 0x3f6, 0

        # Binary search for the last written sector, in BX.
        xor bx, bx
        mov bp, SECTORS / 2
search: add bx, bp
        mov ah, IDE_READ
        call command
        mov di, BUFFER
        rep insw
        cmp [BUFFER], bx
        je 1f
        sub bx, bp
1:      shr bp, 1
        jnz search

record: inc bx
        mov [BUFFER], bx
        mov ax, [boot]
        mov [BUFFER + 2], ax
        mov ah, IDE_WRITE
        call command
        mov si, BUFFER
        rep outsw
        call ready
        mov ah, IDE_FLUSH
        call command
        put SERIAL, '<'
        mov ax, bx
        call print
        mov ax, [boot]
        call print
        mov byte ptr [ticks], 0
1:      call sleep
        cmp byte ptr [ticks], 2
        jb 1b
        jmp record

# Issues command AH for sector BX. Returns with DX and CX set for the transfer.
command:
        put 0x1f6, 0xe0
        put 0x1f2, 1
        put 0x1f3, bl
        put 0x1f4, bh
        put 0x1f5, 0
        put IDE_STATUS, ah
ready:  mov dx, IDE_STATUS
        in al, dx
        test al, 0x80
        jz 1f
        call sleep
        jmp ready
1:      test al, 0x21
        jnz failed
        mov dx, IDE_DATA
        mov cx, 256
        ret

# Nothing is acknowledged after an I/O error.
failed: hlt
        jmp failed

sleep:  sti
        hlt
        cli
        ret

# Sends AX to port DX.
print:  mov cx, 4
1:      rol ax, 4
        mov si, ax
        and si, 15
        add si, offset digits
        outsb
        loop 1b
        ret

on_clock:
        inc byte ptr [ticks]
        push ax
        in al, 0x71
        pop ax
on_disk:
        push ax
        mov al, 0x20
        out 0xa0, al
        out 0x20, al
        pop ax
        iret

digits: .ascii "0123456789abcdef"
        # On another page than the code, which QEMU would translate again after each write.
        .set boot, 0x9000
        .set ticks, 0x9002
        .org 510
        .word 0xaa55
