/* The guest's only service, on TCP port 7000, for one client at a time.
 *
 * A request is a line with a number N. The guest writes that line to sector N of its disk, synchronously, and answers
 * "COUNTER BOOT-ID". The counter lives in memory only. Twenty times a second a byte goes to the second serial port, by
 * which the lab sees on which node the guest executes. With the argument "busy" it also rewrites memory without end. */
#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { PORT = 7000, SECTOR = 512, PAGE = 4096, BUSY_BYTES = 8 << 20, PULSE_MICROSECONDS = 50000 };

static void pulse(int busy) {
    static volatile char memory[BUSY_BYTES];
    int port = open("/dev/ttyS1", O_WRONLY | O_NOCTTY);
    for (;;) {
        if (write(port, ".", 1) != 1) err(1, "serial port");
        for (int at = 0; busy && at < BUSY_BYTES; at += PAGE) memory[at]++;
        usleep(PULSE_MICROSECONDS);
    }
}

static void serve(int connection, int disk, const char *boot) {
    static unsigned long counter;
    static _Alignas(PAGE) char sector[SECTOR];
    FILE *requests = fdopen(connection, "r");
    if (!requests) err(1, "accept");
    while (fgets(memset(sector, 0, SECTOR), SECTOR, requests)) {
        if (pwrite(disk, sector, SECTOR, atol(sector) * SECTOR) != SECTOR) break;
        dprintf(connection, "%lu %s\n", ++counter, boot);
    }
    fclose(requests);
}

int main(int count, char **arguments) {
    if (fork() == 0) pulse(count > 1 && strcmp(arguments[1], "busy") == 0);
    signal(SIGPIPE, SIG_IGN);
    char boot[37] = "";
    if (read(open("/proc/sys/kernel/random/boot_id", O_RDONLY), boot, sizeof boot - 1) <= 0) err(1, "boot id");
    int disk = open("/dev/vda", O_WRONLY | O_DIRECT | O_DSYNC);
    if (disk < 0) err(1, "/dev/vda");
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(PORT)};
    if (bind(listener, (struct sockaddr *)&address, sizeof address) || listen(listener, 8)) err(1, "listen");
    for (;;) serve(accept(listener, NULL, NULL), disk, boot);
}
