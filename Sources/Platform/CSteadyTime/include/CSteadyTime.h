/* There is nothing to call: a program gets this clock by depending on this target. */
