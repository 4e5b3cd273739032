#!/bin/sh
# imagegen-ready: waits until ssh listens, and says so on the console. Written by imagegen.
# dropbear writes this file after it has opened its ports.
while [ -x /usr/sbin/dropbear ] && [ ! -s /run/dropbear.pid ]; do sleep 0.2; done
imagegen-say "IMAGEGEN-READY $(imagegen-fact node || echo unknown)"
