using System.IO.Pipelines;

namespace Mesh.Inspection.Protocol;

/// <summary>Writes messages to a connection. This class is not thread-safe.</summary>
internal sealed class FrameWriter(PipeWriter output)
{
    /// <summary>
    /// Writes a message, and waits until the connection can accept more data. The wait limits the amount of buffered data.
    /// </summary>
    /// <exception cref="ProtocolException">The message is too large for a frame.</exception>
    /// <exception cref="IOException">The connection was closed.</exception>
    public async Task WriteAsync(InspectionMessage message, CancellationToken cancellation)
    {
        Frame.Write(message, output);
        var result = await output.FlushAsync(cancellation).ConfigureAwait(false);
        if (result.IsCompleted)
        {
            throw new IOException("The other side closed the connection.");
        }
    }
}
