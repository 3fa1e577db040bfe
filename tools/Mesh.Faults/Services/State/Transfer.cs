using Mesh.Faults.Records;

namespace Mesh.Faults.Services;

/// <summary>Work that can't end while the store is closed, and must not run twice.</summary>
internal sealed class Transfer(Recorder recorder, Store store) : IServiceHandler
{
    /// <inheritdoc/>
    public async ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken)
    {
        using (recorder.Start(request))
        {
            await store.WaitUntilOpenAsync(cancellationToken).ConfigureAwait(false);
            return Reply.With(request.Payload);
        }
    }
}
