/* The Swift runtime refers to these two functions, which glibc 2.35 gave a new symbol version. With local definitions the
 * programs also load on glibc 2.34. */
long double hypotl(long double, long double);

#define LOCAL __attribute__((visibility("hidden"), no_builtin))

LOCAL double hypot(double x, double y) { return (double)hypotl(x, y); }

LOCAL float hypotf(float x, float y) { return (float)hypotl(x, y); }
