using System.Net;

namespace Mesh.Gateway.Forwarding;

/// <summary>A request's body on its way from the caller to an instance, until the instance reads no more.</summary>
/// <param name="body">The caller's body.</param>
internal sealed class StreamedBody(HttpContent body) : HttpContent
{
    // The connection, which notices the end, is written to by the code that copies the body.
    private static readonly AsyncLocal<StreamedBody?> Current = new();
    private static readonly byte[] Nothing = new byte[64 << 10];

    /// <summary>Dropping more would keep a processor busy just because a caller has announced that length.</summary>
    private const long MostDropped = 64L << 30;

    private volatile bool _hasStopped;

    /// <summary>Stops the body that the current code writes to a connection; false if it writes something else.</summary>
    internal static bool TryStopCurrent()
    {
        if (Current.Value is not { } body)
        {
            return false;
        }

        body._hasStopped = true;
        return true;
    }

    /// <inheritdoc/>
    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
        SerializeToStreamAsync(stream, context, CancellationToken.None);

    /// <inheritdoc/>
    protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken cancellationToken)
    {
        Current.Value = this;
        var guarded = new GuardedStream(stream, this);
        try
        {
            await body.CopyToAsync(guarded, context, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception stopped) when (_hasStopped && stopped is IOException or HttpRequestException)
        {
            // the answer says why
        }

        // .NET's client insists on the length that was announced. The connection drops these bytes.
        var left = _hasStopped ? Headers.ContentLength - guarded.Written : 0;
        if (left > MostDropped)
        {
            throw new IOException("The instance stopped reading the request body.");
        }

        for (; left > 0; left -= Nothing.Length)
        {
            cancellationToken.ThrowIfCancellationRequested();
            await stream.WriteAsync(Nothing.AsMemory(0, (int)Math.Min(left.Value, Nothing.Length)), cancellationToken)
                .ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    protected override bool TryComputeLength(out long length)
    {
        length = 0;
        return false;
    }

    /// <summary>Ends the copying once the body has stopped.</summary>
    private sealed class GuardedStream(Stream target, StreamedBody owner) : Stream
    {
        internal long Written { get; private set; }

        public override bool CanRead => false;

        public override bool CanSeek => false;

        public override bool CanWrite => true;

        public override long Length => throw new NotSupportedException();

        public override long Position
        {
            get => throw new NotSupportedException();
            set => throw new NotSupportedException();
        }

        public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            if (owner._hasStopped)
            {
                throw new IOException("The instance stopped reading the request body.");
            }

            await target.WriteAsync(buffer, cancellationToken).ConfigureAwait(false);
            Written += buffer.Length;
        }

        public override Task FlushAsync(CancellationToken cancellationToken) => target.FlushAsync(cancellationToken);

        public override void Flush() => target.Flush();

        public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();

        public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();
    }
}
