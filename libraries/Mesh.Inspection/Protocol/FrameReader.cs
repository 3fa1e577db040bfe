using System.IO.Pipelines;

namespace Mesh.Inspection.Protocol;

/// <summary>Reads messages from a connection, in order. This class is not thread-safe.</summary>
/// <remarks>The reader buffers at most one frame. It rejects a length above the limit before the frame's data arrives.</remarks>
internal sealed class FrameReader(PipeReader input)
{
    /// <summary>Reads the next message. Returns null if the other side closed the connection between two frames.</summary>
    /// <exception cref="ProtocolException">The data is not a valid frame, or the connection closed in the middle of a frame.</exception>
    public async Task<InspectionMessage?> ReadAsync(CancellationToken cancellation)
    {
        while (true)
        {
            var result = await input.ReadAsync(cancellation).ConfigureAwait(false);
            cancellation.ThrowIfCancellationRequested();
            var rest = result.Buffer;
            if (Frame.TryRead(ref rest) is { } message)
            {
                input.AdvanceTo(rest.Start);
                return message;
            }

            if (result.IsCompleted)
            {
                return rest.IsEmpty ? null : throw new ProtocolException("the connection closed in the middle of a frame");
            }

            input.AdvanceTo(rest.Start, rest.End);
        }
    }
}
