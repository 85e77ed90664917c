/** Crashes a member at every point of a membership change. Runs in-process, on virtual time. */
import { describeCrashPoints } from '../../member/membership/crash-points.ts'

describeCrashPoints(1)
