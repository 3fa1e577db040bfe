using System.Collections.Concurrent;

namespace Mesh.TestKit.Time;

/// <summary>The application's methods and steps that have begun and not returned. Thread-safe.</summary>
internal sealed class RunningMethods
{
    private const int MaxNames = 10;

    private static readonly AsyncLocal<Method?> Flow = new();

    private readonly ConcurrentDictionary<Method, bool> _running = new();
    private long _begun;

    public static Method? Current => Flow.Value;

    /// <summary>The number of methods that have ever begun.</summary>
    public long Begun => Volatile.Read(ref _begun);

    public ICollection<Method> All => _running.Keys;

    public Method Begin(string description, bool isBackground)
    {
        var method = Flow.Value = new(this, description) { IsBackground = isBackground };
        _running[method] = true;
        Interlocked.Increment(ref _begun);
        return method;
    }

    public void RenewGrace()
    {
        foreach (var method in All)
        {
            method.Waited = TimeSpan.Zero;
        }
    }

    public override string ToString() => _running.IsEmpty ? "none" : string.Join(", ", All.Take(MaxNames));

    internal sealed class Method(RunningMethods methods, string description) : IDisposable
    {
        private int _waits;

        /// <summary>Whether the method waits neither for the test's clock nor for a request. Valid only while no thread runs it.</summary>
        public bool AwaitsOutside => Volatile.Read(ref _waits) == 0;

        /// <summary>Whether the method runs for a message, an event, a reminder or a timer, so that the test cannot await its reply.</summary>
        public bool IsBackground { get; init; }

        /// <summary>How much of its grace the method has used.</summary>
        public TimeSpan Waited { get; set; }

        /// <summary>Whether the log has named the method.</summary>
        public bool IsReported { get; set; }

        /// <summary>Notes a wait for the test's clock or for a request. Dispose of the result once.</summary>
        public IDisposable BeginWait()
        {
            Interlocked.Increment(ref _waits);
            Waited = TimeSpan.Zero;
            return new Wait(this);
        }

        public void Dispose() => methods._running.TryRemove(this, out _);

        public override string ToString() => description;

        private sealed class Wait(Method method) : IDisposable
        {
            public void Dispose()
            {
                method.Waited = TimeSpan.Zero;
                Interlocked.Decrement(ref method._waits);
            }
        }
    }
}
