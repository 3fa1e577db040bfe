using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Keys;

/// <summary>The object that handles one request, with the scope that its dependencies live in.</summary>
/// <param name="Service">The object.</param>
/// <param name="IsDisposable">
/// Whether to dispose of the object. False for a test's fake, which handles further requests, and if the container owns the object.
/// </param>
/// <param name="Scope">Null if the object takes nothing from the service provider.</param>
internal readonly record struct ServiceInstance(object Service, bool IsDisposable, AsyncServiceScope? Scope)
{
    /// <summary>The request's objects that the scope can resolve; null without a scope.</summary>
    public ScopedRequest? Request { get; init; }

    /// <summary>Disposes of the object, and of its scope unless a part of the call keeps the scope.</summary>
    public ValueTask DisposeAsync() => IsDisposable || Scope is not null ? DisposeBothAsync() : default;

    private async ValueTask DisposeBothAsync()
    {
        try
        {
            switch (IsDisposable ? Service : null)
            {
                case IAsyncDisposable disposable:
                    await disposable.DisposeAsync().ConfigureAwait(false);
                    break;
                case IDisposable disposable:
                    disposable.Dispose();
                    break;
            }
        }
        finally
        {
            if (Request?.SharedScope is not { IsKept: true })
            {
                await DisposeScopeAsync().ConfigureAwait(false);
            }
        }
    }

    private async ValueTask DisposeScopeAsync()
    {
        try
        {
            if (Scope is { } scope)
            {
                await scope.DisposeAsync().ConfigureAwait(false);
            }
        }
        finally
        {
            Request?.End();
        }
    }
}
