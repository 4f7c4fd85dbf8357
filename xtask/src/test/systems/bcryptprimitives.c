// The library of Windows from which Rust takes random numbers. Wine 8 doesn't have it.

#include <windows.h>
#include <ntsecapi.h>

__declspec(dllexport) BOOL ProcessPrng(void *buffer, size_t length) { return RtlGenRandom(buffer, length); }
