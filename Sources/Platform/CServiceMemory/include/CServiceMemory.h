/* There is nothing to call: a program gets these memory settings by depending on this target. */
