/* Measures the least time that one durable, replicated write takes on this machine: four hops and three fsyncs.
 *
 *   floor DIRECTORY MILLISECONDS      prints the latency of each write in nanoseconds, one a line
 *
 * A client, a leader and two followers are four processes on loopback TCP. The leader forwards each request, and all
 * three write one sector to a preallocated file and call fdatasync. The leader replies after its own flush and the
 * first acknowledgement. There is no protocol, no parsing and no hand-off between threads.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

enum { FOLLOWERS = 2, MESSAGE_BYTES = 128, SECTOR_BYTES = 512, LOG_SECTORS = 8192 };

static char bytes[SECTOR_BYTES];

static void fail(const char *what) {
    perror(what);
    exit(1);
}

static long long now_nanos(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * 1000000000LL + time.tv_nsec;
}

/* Forks a process that is connected to this one. Both get their end in *link. Returns true in the new process. */
static int fork_connected(int *link) {
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    struct sockaddr *generic = (struct sockaddr *) &address;
    socklen_t size = sizeof address;
    int on = 1, server = socket(AF_INET, SOCK_STREAM, 0), ends[2] = {socket(AF_INET, SOCK_STREAM, 0)};
    if (bind(server, generic, size) || listen(server, 1) || getsockname(server, generic, &size)) fail("listen");
    if (connect(ends[0], generic, size) || (ends[1] = accept(server, NULL, NULL)) < 0) fail("connect");
    close(server);
    pid_t pid = fork();
    if (pid < 0) fail("fork");
    int is_child = pid == 0;
    close(ends[!is_child]);
    *link = ends[is_child];
    setsockopt(*link, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    return is_child;
}

/* A process exits when its peer has exited. Only the client's status is visible, and for it this is a failure. */
static void receive(int link) {
    if (recv(link, bytes, MESSAGE_BYTES, MSG_WAITALL) != MESSAGE_BYTES) exit(1);
}

static void transmit(int link) {
    if (send(link, bytes, MESSAGE_BYTES, MSG_NOSIGNAL) != MESSAGE_BYTES) exit(1);
}

static int open_log(const char *directory) {
    int log = open(directory, O_TMPFILE | O_WRONLY, 0600);
    if (log < 0) fail(directory);
    for (int sector = 0; sector < LOG_SECTORS; sector++) {
        if (write(log, bytes, SECTOR_BYTES) != SECTOR_BYTES) fail("preallocate");
    }
    if (fsync(log)) fail("fsync");
    return log;
}

static void append(int log, long number) {
    off_t offset = number % LOG_SECTORS * SECTOR_BYTES;
    if (pwrite(log, bytes, SECTOR_BYTES, offset) != SECTOR_BYTES || fdatasync(log)) fail("append");
}

static void follow(int leader, const char *directory) {
    int log = open_log(directory);
    for (long number = 0;; number++) {
        receive(leader);
        append(log, number);
        transmit(leader);
    }
}

static void lead(int client, const char *directory) {
    struct pollfd followers[FOLLOWERS];
    long acknowledged[FOLLOWERS] = {0};
    for (int i = 0; i < FOLLOWERS; i++) {
        followers[i].events = POLLIN;
        if (fork_connected(&followers[i].fd)) {
            close(client);
            follow(followers[i].fd, directory);
        }
    }
    int log = open_log(directory);
    for (long number = 0;; number++) {
        receive(client);
        for (int i = 0; i < FOLLOWERS; i++) transmit(followers[i].fd);
        append(log, number);
        while (acknowledged[0] <= number && acknowledged[1] <= number) {
            if (poll(followers, FOLLOWERS, -1) < 0) fail("poll");
            for (int i = 0; i < FOLLOWERS; i++) {
                if (followers[i].revents) {
                    receive(followers[i].fd);
                    acknowledged[i]++;
                }
            }
        }
        transmit(client);
    }
}

int main(int count, char **arguments) {
    if (count != 3 || atol(arguments[2]) <= 0) {
        fputs("usage: floor DIRECTORY MILLISECONDS\n", stderr);
        return 2;
    }
    int leader;
    if (fork_connected(&leader)) lead(leader, arguments[1]);
    transmit(leader); /* the first write waits for the preallocation, and is not counted */
    receive(leader);
    long long end = now_nanos() + atol(arguments[2]) * 1000000LL;
    for (long long start; (start = now_nanos()) < end;) {
        transmit(leader);
        receive(leader);
        printf("%lld\n", now_nanos() - start);
    }
}
