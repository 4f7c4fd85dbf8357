// Symbols of Microsoft's C runtime that Rust's standard library needs, and that MinGW doesn't have.

#include <stdlib.h>

// The compiler refers to this in code with floating-point numbers.
int _fltused;

// These two are for unwinding, but the program aborts when it panics.
void __CxxFrameHandler3(void) { abort(); }
void *type_info_vftable __asm__("\"??_7type_info@@6B@\"");
