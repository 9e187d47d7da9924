//! A hook sink: appends each event to a file, as one line of JSON.
#[macro_use]
mod clusterkit;

use clusterkit::{Config, Event, Host, Sink, Verdict};
use std::fs::{File, OpenOptions};
use std::io::Write;

struct FileSink {
    out: File,
}

impl Sink for FileSink {
    fn create(_host: Host, config: &Config) -> Result<Self, String> {
        let path = config.path("path").ok_or("path: is missing")?;
        match OpenOptions::new().append(true).create(true).open(path) {
            Ok(out) => Ok(FileSink { out }),
            Err(error) => Err(format!("path: cannot be opened for writing: {error}")),
        }
    }

    fn deliver(&mut self, event: &Event) -> Verdict {
        match self.out.write_all(&[event.json(), b"\n"].concat()) {
            Ok(()) => Verdict::Ack,
            Err(error) => Verdict::Retry(format!("path: cannot be written to: {error}")),
        }
    }
}

sink!(
    FileSink,
    "sink-file-rust",
    "1.0",
    "Appends each event to a file",
    [option!("path", Path, "File to append events to")]
);
