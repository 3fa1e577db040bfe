using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Keys;

/// <summary>The dependency injection scope of a call, which a <see cref="WorkPart"/> can keep beyond the method.</summary>
/// <param name="scope">The scope.</param>
/// <param name="onDisposed">Called after each disposal.</param>
internal sealed class CallScope(AsyncServiceScope scope, Action onDisposed) : IAsyncDisposable
{
    public IServiceProvider Services => scope.ServiceProvider;

    /// <summary>Whether a part disposes of the scope. Otherwise the scope ends together with the service object.</summary>
    public bool IsKept { get; set; }

    /// <summary>Can be called more than once.</summary>
    public async ValueTask DisposeAsync()
    {
        try
        {
            await scope.DisposeAsync().ConfigureAwait(false);
        }
        finally
        {
            onDisposed();
        }
    }
}
