/* Preloaded, it turns /dev/ipmi0 into a connection to lab/bmc/in_band.py, for a machine without the OpenIPMI driver. */
#define _GNU_SOURCE
#include <fcntl.h>
#include <linux/ipmi.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <unistd.h>

int open(const char *path, int flags, ...) {
    va_list rest;
    va_start(rest, flags);
    int mode = va_arg(rest, int);
    va_end(rest);
    if (strcmp(path, "/dev/ipmi0") != 0) return syscall(SYS_openat, AT_FDCWD, path, flags, mode);
    struct sockaddr_un relay = {.sun_family = AF_UNIX};
    strncpy(relay.sun_path, getenv("IN_BAND_SOCKET") ?: "/var/cache/forewarn.sock", sizeof relay.sun_path - 1);
    int device = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0);
    if (connect(device, (struct sockaddr *)&relay, sizeof relay) == 0) return device;
    close(device);
    return -1;
}

int open64(const char *path, int flags, ...) __attribute__((alias("open")));

/* A message is the network function, the command and the data. */
int ioctl(int device, unsigned long request, ...) {
    va_list rest;
    va_start(rest, request);
    void *argument = va_arg(rest, void *);
    va_end(rest);
    unsigned char bytes[2 + IPMI_MAX_MSG_LENGTH];
    if (request == IPMICTL_SET_MY_ADDRESS_CMD) return 0;
    if (request == IPMICTL_SEND_COMMAND) {
        struct ipmi_msg *message = &((struct ipmi_req *)argument)->msg;
        bytes[0] = message->netfn;
        bytes[1] = message->cmd;
        memcpy(bytes + 2, message->data, message->data_len);
        return send(device, bytes, 2 + message->data_len, MSG_NOSIGNAL) < 0 ? -1 : 0;
    }
    if (request != IPMICTL_RECEIVE_MSG_TRUNC) return syscall(SYS_ioctl, device, request, argument);
    struct ipmi_msg *message = &((struct ipmi_recv *)argument)->msg;
    ssize_t length = recv(device, bytes, sizeof bytes, 0);
    if (length < 2) return -1;
    *message = (struct ipmi_msg){bytes[0], bytes[1], length - 2, memcpy(message->data, bytes + 2, length - 2)};
    return 0;
}
