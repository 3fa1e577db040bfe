namespace Mesh.Telemetry;

/// <summary>
/// Suppresses and counts repeated events of one subject, so that a recurring failure leaves
/// room for others in the log. Thread-safe.
/// </summary>
/// <remarks>The number of subjects per event is limited as well, so that a peer that makes up new ones can't fill the log.</remarks>
/// <param name="clock">Measures the pause.</param>
/// <param name="pause">How long repeated events are suppressed.</param>
/// <param name="mostSubjects">How many subjects of one event are logged within that time; 1 or more.</param>
internal sealed class RepeatFilter(TimeProvider clock, TimeSpan pause, int mostSubjects)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<int, Kind> _kinds = [];

    /// <summary>Returns whether to log an event; one that is suppressed is counted.</summary>
    /// <param name="kind">The id of the event.</param>
    /// <param name="subject">What the event is about.</param>
    /// <param name="omitted">How many of the same were suppressed since the last one that was logged.</param>
    public bool Allows(int kind, string subject, out int omitted)
    {
        lock (_gate)
        {
            if (!_kinds.TryGetValue(kind, out var known))
            {
                _kinds[kind] = known = new(clock, pause, mostSubjects);
            }

            return known.Allows(subject, out omitted);
        }
    }

    /// <summary>Forgets all events, so that the next one of each kind is logged.</summary>
    public void Clear()
    {
        lock (_gate)
        {
            _kinds.Clear();
        }
    }

    /// <summary>Returns whether an event would be logged. Counts nothing.</summary>
    public bool IsDue(int kind, string subject)
    {
        lock (_gate)
        {
            return !_kinds.TryGetValue(kind, out var known) || known.IsDue(subject);
        }
    }

    /// <summary>The subjects of one event: those logged within the pause, and some whose pause is over.</summary>
    private sealed class Kind(TimeProvider clock, TimeSpan pause, int mostSubjects)
    {
        private readonly Dictionary<string, LoggedSubject> _logged = new(StringComparer.Ordinal);
        private int _omitted; // of subjects that are not tracked

        public bool Allows(string subject, out int omitted)
        {
            omitted = 0;
            if (!IsDue(subject))
            {
                if (_logged.TryGetValue(subject, out var held))
                {
                    _logged[subject] = held with { Omitted = held.Omitted + 1 };
                }
                else
                {
                    _omitted++;
                }

                return false;
            }

            omitted = _omitted + _logged.GetValueOrDefault(subject).Omitted;
            _omitted = 0;
            _logged[subject] = new(clock.GetTimestamp(), 0);
            return true;
        }

        public bool IsDue(string subject)
        {
            if (_logged.TryGetValue(subject, out var known))
            {
                return IsOver(known);
            }

            if (_logged.Count >= mostSubjects)
            {
                Forget();
            }

            return _logged.Count < mostSubjects;
        }

        private void Forget()
        {
            foreach (var (subject, known) in _logged.Where(one => IsOver(one.Value)).ToArray())
            {
                _omitted += known.Omitted;
                _logged.Remove(subject);
            }
        }

        private bool IsOver(LoggedSubject known) => clock.GetElapsedTime(known.At) >= pause;
    }

    private readonly record struct LoggedSubject(long At, int Omitted);
}
