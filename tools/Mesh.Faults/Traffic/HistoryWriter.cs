using System.Collections.Concurrent;
using Mesh.Faults.Records;

namespace Mesh.Faults.Traffic;

/// <summary>Collects the results of requests, and writes them when there is time. Adding is thread-safe.</summary>
internal sealed class HistoryWriter(string path) : IDisposable
{
    private readonly ConcurrentQueue<RequestRecord> _answers = new();
    private readonly StreamWriter _file = new(path, append: false);

    internal void Add(RequestRecord answer) => _answers.Enqueue(answer);

    /// <summary>Writes what was collected. Only one caller at a time.</summary>
    internal void Write()
    {
        while (_answers.TryDequeue(out var answer))
        {
            _file.WriteLine(answer);
        }
    }

    internal void WriteStall(Span stall) => _file.WriteLine(History.StallLine(stall));

    /// <summary>Writes the rate that was offered, and for how long.</summary>
    internal void WriteSummary(int perSecond, Span span) =>
        _file.WriteLine(History.Summary(perSecond, span.From, span.To));

    public void Dispose() => _file.Dispose();
}
