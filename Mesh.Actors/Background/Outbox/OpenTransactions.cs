using System.Runtime.CompilerServices;
using Mesh.Contracts;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Background;

/// <summary>The transactions of contexts with an outbox. Thread-safe.</summary>
/// <remarks>
/// Code runs in a transaction if it or a caller has begun that transaction, or if the context belongs to its dependency injection scope.
/// The scope covers a transaction that an async method has begun, because an <see cref="AsyncLocal{T}"/> does not flow to a caller.
/// </remarks>
/// <param name="root">The root provider.</param>
internal sealed class OpenTransactions(IServiceProvider root)
{
    private static readonly AsyncLocal<Func<bool>[]?> Flow = new();
    private static readonly AsyncLocal<IServiceProvider?> Scope = new();

    private readonly ConditionalWeakTable<object, Begun> _byContext = [];

    public static bool Exist =>
        (Flow.Value?.Any(isOpen => isOpen()) ?? false) || ExistIn(Scope.Value) || ExistIn(RunningCall.Own?.Scope);

    /// <summary>Adds a transaction of the calling code. Do not call this from an async method, which keeps the change from its own caller.</summary>
    public static void AddToFlow(Func<bool> isOpen) => Flow.Value = [.. Flow.Value?.Where(earlier => earlier()) ?? [], isOpen];

    /// <summary>Called when the container supplies an object that can commit by itself. The calling code belongs to that provider's scope.</summary>
    public void OnResolved(IServiceProvider provider)
    {
        if (provider != root && provider != RunningCall.Own?.Scope)
        {
            Scope.Value = provider;
        }
    }

    /// <summary>Adds the latest transaction of a context.</summary>
    /// <param name="context">The context.</param>
    /// <param name="owner">The provider of the context's options: its scope, or the root for a pool or a factory.</param>
    /// <param name="isOpen">Returns whether the transaction is still open.</param>
    public void Add(object context, IServiceProvider owner, Func<bool> isOpen) => _byContext.AddOrUpdate(context, new(owner, isOpen));

    public void Remove(object context) => _byContext.Remove(context);

    private static bool ExistIn(IServiceProvider? scope)
    {
        try
        {
            return scope?.GetService<OpenTransactions>()?.HasOpen(scope) ?? false;
        }
        catch (ObjectDisposedException) // work can outlive its scope
        {
            return false;
        }
    }

    /// <summary>Resolves no context with scoped options, because the scope may not have chosen its tenant yet.</summary>
    private bool HasOpen(IServiceProvider scope) => _byContext.Any(entry => entry.Value.IsOpen()
        && (entry.Value.Owner == root ? scope.GetService(entry.Key.GetType()) == entry.Key : entry.Value.Owner == scope));

    private sealed record Begun(IServiceProvider Owner, Func<bool> IsOpen);
}
