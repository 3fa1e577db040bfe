using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Invoking;

/// <summary>The object that handles one request, with the scope that its dependencies live in.</summary>
/// <param name="Service">The object.</param>
/// <param name="IsDisposable">Whether to dispose of the object: not one that belongs to a test, and goes on to handle requests.</param>
/// <param name="Scope">Null if it takes nothing from the service provider.</param>
internal readonly record struct ServiceInstance(object Service, bool IsDisposable, AsyncServiceScope? Scope)
{
    /// <summary>What the scope has of the request; null without a scope.</summary>
    public ScopedRequest? Request { get; init; }

    /// <summary>Disposes of the object, and of its scope unless a part of the call keeps that.</summary>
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
