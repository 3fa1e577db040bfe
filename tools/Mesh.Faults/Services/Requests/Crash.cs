using Mesh.Faults.Records;

namespace Mesh.Faults.Services;

/// <summary>
/// Ends its process if the payload ends with <c>crash</c>, throws if it ends with <c>throw</c>, and echoes it otherwise.
/// </summary>
internal sealed class Crash(Recorder recorder) : IServiceHandler
{
    /// <inheritdoc/>
    public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken)
    {
        using (recorder.Start(request))
        {
            if (request.Payload.Span.EndsWith("crash"u8))
            {
                Environment.FailFast("The payload says crash.");
            }

            return request.Payload.Span.EndsWith("throw"u8)
                ? throw new InvalidOperationException("The payload says throw.")
                : new(Reply.With(request.Payload));
        }
    }
}
