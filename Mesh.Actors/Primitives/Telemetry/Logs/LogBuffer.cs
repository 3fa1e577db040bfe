using System.Collections.Immutable;
using Microsoft.Extensions.Logging;

namespace Mesh.Telemetry;

/// <summary>Keeps the last lines of the node's log in memory, and passes new ones on to followers. Thread-safe.</summary>
/// <remarks>Logging never waits for readers: a follower that is too slow misses lines.</remarks>
[ProviderAlias("MeshLog")]
internal sealed class LogBuffer : ILoggerProvider, ISupportExternalScope
{
    /// <summary>The longest message, and the longest exception text. The rest is cut, with a note.</summary>
    public const int MaxChars = 4_000;

    /// <summary>The most lines that wait for one follower.</summary>
    public const int MaxWaiting = 1_000;

    private readonly Lock _gate = new();
    private readonly LogLineFactory _lines;
    private readonly LogLine[] _kept;
    private readonly List<Follower> _followers = [];
    private long _count;
    private IExternalScopeProvider? _scopes;

    /// <param name="kept">The number of lines to keep; 0 or more.</param>
    /// <param name="clock">Provides the time of each line.</param>
    public LogBuffer(int kept, TimeProvider clock)
    {
        _kept = new LogLine[kept];
        _lines = new LogLineFactory(clock);
    }

    /// <summary>The number of followers.</summary>
    public int Followers
    {
        get
        {
            lock (_gate)
            {
                return _followers.Count;
            }
        }
    }

    /// <inheritdoc/>
    public ILogger CreateLogger(string categoryName) => new Logger(categoryName, this);

    /// <inheritdoc/>
    public void SetScopeProvider(IExternalScopeProvider scopeProvider) => _scopes = scopeProvider;

    /// <summary>Returns the newest lines that match a filter, the oldest of them first.</summary>
    public ImmutableArray<LogLine> Last(int count, LogFilter filter) =>
        [.. Kept().Reverse().Where(filter.Matches).Take(count).Reverse()];

    /// <summary>Passes new lines that match a filter to a feed, until the result is disposed.</summary>
    public IDisposable Follow(LogFilter filter, Feed<LogLine> feed)
    {
        var follower = new Follower(filter, feed, this);
        lock (_gate)
        {
            _followers.Add(follower);
        }

        return follower;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        // nothing to release but memory
    }

    private void Add(LogLine line)
    {
        line = line.CutTo(MaxChars);
        lock (_gate)
        {
            if (_kept.Length > 0)
            {
                _kept[_count++ % _kept.Length] = line;
            }

            foreach (var follower in _followers)
            {
                follower.Offer(line);
            }
        }
    }

    // A copy, so that a search through many lines does not block logging.
    private LogLine[] Kept()
    {
        lock (_gate)
        {
            if (_count <= _kept.Length)
            {
                return _kept[..(int)_count];
            }

            var oldest = (int)(_count % _kept.Length);
            return [.. _kept[oldest..], .. _kept[..oldest]];
        }
    }

    private sealed class Follower(LogFilter filter, Feed<LogLine> feed, LogBuffer memory) : IDisposable
    {
        public void Offer(LogLine line)
        {
            if (filter.Matches(line))
            {
                feed.Offer(line);
            }
        }

        public void Dispose()
        {
            lock (memory._gate)
            {
                memory._followers.Remove(this);
            }
        }
    }

    private sealed class Logger(string category, LogBuffer memory) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel != LogLevel.None;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter)
        {
            var message = RequestLogScope.AppendTo(formatter(state, exception), memory._scopes);
            if (memory._lines.Of(logLevel, category, message, exception, eventId) is { } line)
            {
                memory.Add(line);
            }
        }
    }
}
