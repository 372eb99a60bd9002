/* The power-off of a node whose drive hangs. The steps stand for StallReporter, StallBook, HangGate and PeerFencing.
 *
 * The drive hangs and recovers at will, and an operator sets and lifts a hold. The primary can drop its standby, which
 * records that before a write is acknowledged alone (I10). Messages are late or lost, and the peer can give up at any time.
 */
#define STALLS 3
#define CHALLENGES 3

/* The number of the present stall; 0 while the drive works. */
byte stall;
byte stalls;
bool held;
/* The peer's own CIB bars its copy. */
bool barred;
bool behind;
/* stall, consent, nonce */
chan reports = [3] of {byte, bool, byte};
chan challenges = [2] of {byte};

/* What the peer has heard last. */
byte heard;
bool consent;
byte nonce;
/* The stall that the open challenge is about; 0 for none. */
byte asked;
/* Since the gate has opened, the node has been hung and not on hold at some moment. */
bool seen;
/* The peer had every acknowledged write then. */
bool whole;
bool off;

inline witness() {
    if
    :: stall != 0 && stall == asked && !held -> seen = true; whole = !behind
    :: else
    fi
}

active proctype hung() {
    byte question;
    do
    :: atomic { !off && stall == 0 && stalls < STALLS -> stalls++; stall = stalls }
    :: atomic { !off && stall != 0 -> stall = 0 }
    :: atomic { !off -> held = !held; witness() }
    :: atomic { !off && stall == 0 -> barred = true }
    :: atomic { !off && stall == 0 && barred -> behind = true }
    :: atomic { !off && stall != 0 && nfull(reports) -> reports!stall, !held, 0 }
    :: atomic {
           !off && nempty(challenges) && nfull(reports) -> challenges?question;
           if
           :: stall != 0 -> reports!stall, !held, question
           :: true
           fi;
           question = 0
       }
    od
}

inline powerOff() {
    off = true;
    assert(seen); /* STILL-HUNG */
    assert(whole) /* EVERY-WRITE */
}

#ifdef NO_COPY_CHECK
#define isOpen (heard != 0 && consent)
#else
#define isOpen (heard != 0 && consent && !barred)
#endif
#ifdef ANY_NONCE
#define isAnswer (answer != 0)
#else
#define isAnswer (answer == nonce)
#endif
#ifdef ANY_STALL
#define isSame true
#else
#define isSame (heard == asked)
#endif
#ifdef OLD_CONSENT
#define isPermitted true
#else
#define isPermitted consent
#endif

active proctype peer() {
    byte answer;
    do
    :: atomic {
           !off && nempty(reports) -> reports?heard, consent, answer;
           if
           :: asked != 0 && isAnswer && isSame && isPermitted -> powerOff()
           :: else
           fi;
           answer = 0
       }
    :: atomic {
           !off && asked == 0 && isOpen && nonce < CHALLENGES && nfull(challenges) ->
           asked = heard; seen = false; witness(); nonce++;
#ifdef NO_CHALLENGE
           powerOff()
#else
           challenges!nonce
#endif
       }
    :: atomic { !off && asked != 0 -> asked = 0 }
    od
}
