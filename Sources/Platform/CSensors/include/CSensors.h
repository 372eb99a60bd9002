#ifndef CSENSORS_H
#define CSENSORS_H

#include <sensors/error.h>
#include <sensors/sensors.h>
#include <stdbool.h>

/* Loads libsensors under either of its names. Only csensors_strerror may be called unless this has returned true. */
bool csensors_load(void);

/* Without a handler, the library prints configuration errors to standard error. */
void csensors_on_parse_error(void (*handler)(const char *message, const char *file, int line));

/* sensors_init(3) with the standard configuration files. */
int csensors_start(void);

/* sensors_init(3) with this file only; SENSORS_ERR_ACCESS_R if it cannot be opened. */
int csensors_start_with(const char *path);

void csensors_free_label(char *label);

/* These call the functions of the same name in libsensors(3). */
void csensors_cleanup(void);
const sensors_chip_name *csensors_get_detected_chips(const sensors_chip_name *match, int *next);
const sensors_feature *csensors_get_features(const sensors_chip_name *chip, int *next);
const sensors_subfeature *csensors_get_all_subfeatures(
    const sensors_chip_name *chip, const sensors_feature *feature, int *next);
char *csensors_get_label(const sensors_chip_name *chip, const sensors_feature *feature);
int csensors_get_value(const sensors_chip_name *chip, int subfeature, double *value);
int csensors_snprintf_chip_name(char *text, size_t size, const sensors_chip_name *chip);
const char *csensors_strerror(int code);

#endif
