import CLinuxHardware

/// Keeps a small service small: glibc otherwise keeps what is freed.
package enum ProcessMemory {
    /// Gives free memory back to the kernel (malloc_trim(3)); worth it after something large was read and answered.
    package static func returnFree() {
        clinux_return_free_memory()
    }
}
