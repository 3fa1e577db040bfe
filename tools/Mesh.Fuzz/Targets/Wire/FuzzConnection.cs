using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Features;

namespace Mesh.Fuzz.Targets.Wire;

/// <summary>One side of a connection. It reads its input on the thread that provides it, and its output is discarded.</summary>
internal sealed class FuzzConnection : ConnectionContext
{
    private readonly Pipe _input = new(new PipeOptions(
        readerScheduler: PipeScheduler.Inline, writerScheduler: PipeScheduler.Inline, pauseWriterThreshold: 0));

    public FuzzConnection() => Transport = new Duplex(_input.Reader, PipeWriter.Create(Stream.Null));

    public override string ConnectionId { get; set; } = "memory";

    public override IFeatureCollection Features { get; } = new FeatureCollection();

    public override IDictionary<object, object?> Items { get; set; } = new Dictionary<object, object?>();

    public override IDuplexPipe Transport { get; set; }

    /// <summary>Whether the tested side has closed the connection.</summary>
    public bool IsAborted { get; private set; }

    /// <summary>Provides input, and waits until it has been read.</summary>
    public void Write(byte[] bytes) => Immediate.Of(_input.Writer.WriteAsync(bytes));

    /// <summary>Ends the input, as when the other side closes the connection.</summary>
    public void Close() => _input.Writer.Complete();

    public override void Abort(ConnectionAbortedException abortReason)
    {
        IsAborted = true;
        _input.Reader.CancelPendingRead();
    }

    private sealed record Duplex(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
