#include "CSensors.h"

#include <dlfcn.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>

#define SYMBOLS(X) \
    X(init) X(cleanup) X(parse_error_wfn) X(get_detected_chips) X(get_features) X(get_all_subfeatures) X(get_label) \
    X(get_value) X(snprintf_chip_name) X(strerror)

#define DECLARE(name) __typeof__(sensors_##name) *name;
static struct { SYMBOLS(DECLARE) } library;
static bool is_loaded;

/* RHEL and SUSE keep the old name. The versions differ only in the numbering of subfeature types, which is not used. */
static void load(void) {
    void *handle = dlopen("libsensors.so.5", RTLD_NOW | RTLD_LOCAL);
    if (handle == NULL) handle = dlopen("libsensors.so.4", RTLD_NOW | RTLD_LOCAL);
    if (handle == NULL) return;
#define RESOLVE(name) if ((library.name = dlsym(handle, "sensors_" #name)) == NULL) return;
    SYMBOLS(RESOLVE)
    is_loaded = true;
}

bool csensors_load(void) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, load);
    return is_loaded;
}

void csensors_on_parse_error(void (*handler)(const char *, const char *, int)) { *library.parse_error_wfn = handler; }

int csensors_start(void) { return library.init(NULL); }

int csensors_start_with(const char *path) {
    FILE *file = fopen(path, "re");
    if (file == NULL) return -SENSORS_ERR_ACCESS_R;
    int result = library.init(file);
    fclose(file);
    return result;
}

void csensors_free_label(char *label) { free(label); }

void csensors_cleanup(void) { library.cleanup(); }

const sensors_chip_name *csensors_get_detected_chips(const sensors_chip_name *match, int *next) {
    return library.get_detected_chips(match, next);
}

const sensors_feature *csensors_get_features(const sensors_chip_name *chip, int *next) {
    return library.get_features(chip, next);
}

const sensors_subfeature *csensors_get_all_subfeatures(
    const sensors_chip_name *chip, const sensors_feature *feature, int *next) {
    return library.get_all_subfeatures(chip, feature, next);
}

char *csensors_get_label(const sensors_chip_name *chip, const sensors_feature *feature) {
    return library.get_label(chip, feature);
}

int csensors_get_value(const sensors_chip_name *chip, int subfeature, double *value) {
    return library.get_value(chip, subfeature, value);
}

int csensors_snprintf_chip_name(char *text, size_t size, const sensors_chip_name *chip) {
    return library.snprintf_chip_name(text, size, chip);
}

const char *csensors_strerror(int code) { return csensors_load() ? library.strerror(code) : NULL; }
