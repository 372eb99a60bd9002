/* The turns in which the nodes of a pair may power each other off. The steps stand for FencingTurn and TurnMemory.
 *
 * Time runs in ticks from the loss of the peer. A turn has TURN ticks, of which the first is its opening, and a power-off takes
 * the rest. Node 0 is the chooser. Each tick, the network, Pacemaker and both agents may do anything that is described here.
 *
 * RESTART: a switch restarts, both BMCs stay silent for at least OUTAGE ticks, and the nodes then find each other within LAG.
 * Without it the split lasts, and each BMC answers or not at will. OUTLETS: a second level follows, behind the same switch.
 */
#define TURN 3
#define OUTAGE 4
#define LAG 2
#define WAIT 4
#define STRIP 6
#define END 30

byte now;
bool off[2];
/* The tick at which the node loses its power; 0 without a command. */
byte cut[2];
/* Pacemaker runs the node's agent, since the tick `began`. */
bool running[2];
byte began[2];
byte silence[2];
byte contact[2];
/* The node's next level is being tried until then. */
byte strip[2];
bool answers[2];
/* The tick at which the switch is back, and at which Corosync has merged; 0 for not yet. */
byte back;
byte merged;

#ifdef OWN_CLOCK
#define age (now - began[n])
#else
#define age now
#endif
#ifdef NO_GAP
#define isOpen (age / TURN % 2 == n)
#else
#define isOpen (age / TURN % 2 == n && age % TURN == 0)
#endif
#ifdef NO_WAIT
#define hasWaited true
#else
#define hasWaited (silence[n] < OUTAGE || contact[n] > WAIT)
#endif
#ifdef EVERY_TURN
#define mayPassOver isOpen
#else
#define mayPassOver (isOpen && (age / TURN < 3 || age / TURN % 3 == 0))
#endif

inline command() {
    cut[1 - n] = now + TURN - 1;
    running[n] = false
}

inline agent() {
    if
    :: answers[n] && silence[n] > 0 -> contact[n]++
    :: !answers[n] -> silence[n] = (silence[n] < OUTAGE -> now + 1 : OUTAGE)
    :: else
    fi;
    if
#if !defined(NO_WITHDRAWAL) && !defined(OUTLETS)
    :: merged -> running[n] = false
#endif
    :: else ->
        if
        :: answers[n] && isOpen && hasWaited -> command()
#ifdef OUTLETS
        :: !answers[n] && mayPassOver -> running[n] = false; strip[n] = now + STRIP
#endif
        :: else
        fi
    fi
}

inline node() {
#if defined(RESTART) || defined(OUTLETS)
    if
    :: back && now < back + LAG -> answers[n] = true
    :: !back || now < back + LAG -> skip
    :: back && now >= back + LAG -> answers[n] = true
    fi;
    /* The first request is there before the switch is back. */
    if
    :: !running[n] && !merged && strip[n] < now + 1 -> running[n] = true; began[n] = now
    :: else
    fi;
#else
    if
    :: answers[n] = true
    :: answers[n] = false
    fi;
    /* A request may come late, and Pacemaker may run the agent anew. */
    if
    :: running[n] = true; began[n] = now
    :: skip
    fi;
#endif
    if
    :: off[n] || cut[1 - n]
    :: else ->
        if
        :: strip[n] > now && answers[n] -> command()
        :: running[n] -> agent()
        :: else
        fi
    fi
}

active proctype pair() {
    bit n;
    do
    :: now < END -> atomic {
        off[0] = cut[0] && cut[0] <= now;
        off[1] = cut[1] && cut[1] <= now;
        assert(!(off[0] && off[1])); /* ONE-SURVIVES */
#ifdef RESTART
        assert(!off[0] && !off[1]); /* BOTH-SURVIVE */
        if
        :: !back && now > OUTAGE -> back = now
        :: back && !merged && now > back + LAG -> merged = now
        :: !back || merged || now <= back + LAG + 1 -> skip
        fi;
#endif
#ifdef OUTLETS
        /* In the first round, the strips' time can reach into the next turn: that exception is documented. */
        if
        :: !back && now >= 3 * TURN + STRIP -> back = now
        :: skip
        fi;
#endif
        n = 0;
        node();
        n = 1;
        node();
        now++
    }
    :: else -> break
    od
}
