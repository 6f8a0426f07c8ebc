/* Exercises the C client against a running ensemble: c_check CONNECT_STRING [wait]. Exits with 0 if all checks pass. */
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <zookeeper/zookeeper.h>

#define HOLDS(condition)                                              \
    do {                                                              \
        if (!(condition)) {                                           \
            fprintf(stderr, "line %d: %s\n", __LINE__, #condition);   \
            exit(1);                                                  \
        }                                                             \
    } while (0)

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t changed = PTHREAD_COND_INITIALIZER;

static void set(int *flag) {
    pthread_mutex_lock(&mutex);
    *flag = 1;
    pthread_cond_broadcast(&changed);
    pthread_mutex_unlock(&mutex);
}

static void await(int *flag) {
    struct timespec until;
    clock_gettime(CLOCK_REALTIME, &until);
    until.tv_sec += 30;
    pthread_mutex_lock(&mutex);
    while (!*flag) HOLDS(pthread_cond_timedwait(&changed, &mutex, &until) == 0);
    pthread_mutex_unlock(&mutex);
}

static void on_session(zhandle_t *client, int type, int state, const char *path, void *connected) {
    if (type == ZOO_SESSION_EVENT && state == ZOO_CONNECTED_STATE) set(connected);
}

static void on_deletion(zhandle_t *client, int type, int state, const char *path, void *gone) {
    if (type == ZOO_DELETED_EVENT) set(gone);
}

static zhandle_t *connect_to(const char *hosts, int *connected) {
    zhandle_t *client = zookeeper_init(hosts, on_session, 4000, NULL, connected, 0);
    HOLDS(client != NULL);
    await(connected);
    return client;
}

static int create(zhandle_t *client, const char *path, int flags) {
    return zoo_create(client, path, "0", 1, &ZOO_OPEN_ACL_UNSAFE, flags, NULL, 0);
}

static void versioned_writes(zhandle_t *client) {
    struct Stat stat;
    char data[8];
    int length = sizeof data;
    HOLDS(create(client, "/c/versioned", 0) == ZOK);
    HOLDS(zoo_set2(client, "/c/versioned", "one", 3, 0, &stat) == ZOK && stat.version == 1);
    HOLDS(zoo_set(client, "/c/versioned", "two", 3, 0) == ZBADVERSION);
    HOLDS(zoo_get(client, "/c/versioned", 0, data, &length, &stat) == ZOK);
    HOLDS(length == 3 && memcmp(data, "one", 3) == 0);
    zoo_op_t ops[2];
    zoo_op_result_t results[2];
    zoo_check_op_init(&ops[0], "/c/versioned", 1);
    zoo_delete_op_init(&ops[1], "/c/versioned", 1);
    HOLDS(zoo_multi(client, 2, ops, results) == ZOK);
    HOLDS(zoo_exists(client, "/c/versioned", 0, NULL) == ZNONODE);
}

static void sequence(zhandle_t *client) {
    char first[64], second[64];
    struct String_vector names;
    HOLDS(create(client, "/c/queue", 0) == ZOK);
    HOLDS(zoo_create(client, "/c/queue/n-", "", 0, &ZOO_OPEN_ACL_UNSAFE, ZOO_SEQUENCE, first, sizeof first) == ZOK);
    HOLDS(zoo_create(client, "/c/queue/n-", "", 0, &ZOO_OPEN_ACL_UNSAFE, ZOO_SEQUENCE, second, sizeof second) == ZOK);
    HOLDS(strcmp(first, second) < 0);
    HOLDS(zoo_get_children(client, "/c/queue", 0, &names) == ZOK && names.count == 2);
    deallocate_String_vector(&names);
}

static void ephemeral_goes_with_its_session(zhandle_t *client, const char *hosts) {
    int connected = 0, gone = 0;
    zhandle_t *owner = connect_to(hosts, &connected);
    HOLDS(create(owner, "/c/ephemeral", ZOO_EPHEMERAL) == ZOK);
    HOLDS(zoo_set(client, "/c", "", 0, -1) == ZOK); /* so this member has applied all earlier writes */
    HOLDS(zoo_wexists(client, "/c/ephemeral", on_deletion, &gone, NULL) == ZOK);
    HOLDS(zookeeper_close(owner) == ZOK);
    await(&gone);
}

static void on_go(zhandle_t *client, int type, int state, const char *path, void *go) {
    HOLDS(type == ZOO_CREATED_EVENT);
    set(go);
}

/* A lost connection would fail the write. */
static void waits_for_the_member(zhandle_t *client) {
    static char data[50000];
    int go = 0;
    HOLDS(zoo_wexists(client, "/start", on_go, &go, NULL) == ZNONODE);
    HOLDS(create(client, "/ready/c", 0) == ZOK);
    pthread_mutex_lock(&mutex);
    while (!go) pthread_cond_wait(&changed, &mutex);
    pthread_mutex_unlock(&mutex);
    HOLDS(zoo_set(client, "/ready/c", data, sizeof data, -1) == ZOK);
}

int main(int count, char **arguments) {
    int connected = 0;
    HOLDS(count >= 2);
    zoo_set_debug_level(ZOO_LOG_LEVEL_ERROR);
    zhandle_t *client = connect_to(arguments[1], &connected);
    if (count == 3) {
        waits_for_the_member(client);
    } else {
        HOLDS(create(client, "/c", 0) == ZOK);
        versioned_writes(client);
        sequence(client);
        ephemeral_goes_with_its_session(client, arguments[1]);
    }
    HOLDS(zookeeper_close(client) == ZOK);
    puts("c: all checks passed");
    return 0;
}
