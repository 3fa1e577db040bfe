using System.Buffers.Text;
using Mesh.Faults.Records;

namespace Mesh.Faults.Services;

/// <summary>
/// Blocks its thread, which a handler must not do: for half a second, or as many milliseconds as the payload's second word says.
/// </summary>
internal sealed class Block(Recorder recorder) : IServiceHandler, IDisposable
{
    private static readonly TimeSpan Takes = TimeSpan.FromMilliseconds(500);

    private readonly ManualResetEventSlim _never = new();

    /// <inheritdoc/>
    public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken)
    {
        using (recorder.Start(request))
        {
            _never.Wait(TimeOf(request.Payload.Span), CancellationToken.None);
            return new(Reply.With(request.Payload));
        }
    }

    private static TimeSpan TimeOf(ReadOnlySpan<byte> payload) =>
        payload.IndexOf((byte)' ') is var space and >= 0 && Utf8Parser.TryParse(payload[(space + 1)..], out int milliseconds, out _)
            ? TimeSpan.FromMilliseconds(milliseconds)
            : Takes;

    /// <inheritdoc/>
    public void Dispose() => _never.Dispose();
}
