using System.Buffers.Text;
using Mesh.Membership;

namespace Mesh.Faults.Records;

/// <summary>Records what this node's test services do. Thread-safe.</summary>
/// <param name="node">The node's stable name.</param>
/// <param name="file">The file to write to; null to record nothing.</param>
/// <param name="lease">Returns the node's lease, whether or not strict work depends on it; null to omit it.</param>
internal sealed class Recorder(string node, RecordFile? file, Func<LeaseState>? lease = null)
{
    private int _activations;

    /// <summary>The number at the start of a payload; 0 if it has none, and the request is not recorded.</summary>
    internal static long NumberOf(in Request request) =>
        Utf8Parser.TryParse(request.Payload.Span, out long number, out _) ? number : 0;

    /// <summary>Records the creation of an actor.</summary>
    /// <returns>The actor's number.</returns>
    internal int Activate(string service, string key)
    {
        var activation = Interlocked.Increment(ref _activations);
        Add(RecordedEvent.Activate, 0, service, key, 0, activation, 0);
        return activation;
    }

    internal void Deactivate(string service, string key, int activation) =>
        Add(RecordedEvent.Deactivate, 0, service, key, 0, activation, 0);

    /// <summary>Records the call of a handler. Disposing the result records its end.</summary>
    internal Run Start(in Request request, int activation = 0, int step = 0) => new(this, request, activation, step);

    private void Add(
        RecordedEvent what, long number, string service, string? key, long term, int activation, int step, LeaseState lease = default) =>
        file?.Add(new(
            what,
            number,
            service,
            key ?? "-",
            node,
            Environment.ProcessId,
            Monotonic.Now,
            term,
            activation,
            step,
            lease.Answering,
            lease.Voters));

    /// <summary>The lease, for the requests of actors: only they do strict work.</summary>
    private LeaseState LeaseOf(int activation) => activation > 0 ? lease?.Invoke() ?? default : default;

    /// <summary>A running handler.</summary>
    internal readonly struct Run : IDisposable
    {
        private readonly Recorder _recorder;
        private readonly string _service;
        private readonly string? _key;
        private readonly long _number;
        private readonly long _term;
        private readonly int _activation;
        private readonly int _step;

        internal Run(Recorder recorder, in Request request, int activation, int step)
        {
            _recorder = recorder;
            _service = request.Service;
            _key = request.Key;
            _number = NumberOf(request);
            _term = request.UncheckedTerm;
            _activation = activation;
            _step = step;
            Add(RecordedEvent.Start, recorder.LeaseOf(activation));
        }

        public void Dispose() => Add(RecordedEvent.End, default);

        private void Add(RecordedEvent what, LeaseState lease)
        {
            if (_number > 0)
            {
                _recorder.Add(what, _number, _service, _key, _term, _activation, _step, lease);
            }
        }
    }
}
