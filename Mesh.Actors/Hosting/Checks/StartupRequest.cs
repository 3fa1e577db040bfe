using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Mesh.Keys;
using Mesh.TypedServices;

namespace Mesh.Hosting;

/// <summary>Stands in for a request while the dependencies of a typed service are checked at startup.</summary>
/// <param name="service">The service.</param>
internal sealed class StartupRequest(ServiceClass service) : IRequestServices
{
    /// <summary>The placeholder key.</summary>
    public const string Key = "start";

    /// <summary>Whether a dependency got the placeholder key, or tried to use state. A failure then says nothing about real requests.</summary>
    public bool IsPlaceholderUsed { get; private set; }

    /// <inheritdoc/>
    public bool Declares(Type type) => service.Declares(type);

    /// <inheritdoc/>
    public object? Find(Type type)
    {
        if (type == typeof(IMesh))
        {
            return null;
        }

        if (service.Features.FindBinding(type) is { Needs: ServiceNeeds.Key })
        {
            IsPlaceholderUsed = true;
            return CallFeature.FindKeyParameter(service.Contract, type, Key);
        }

        service.ThrowIfUndeclared(type);
        var placeholder = (Placeholder)DispatchProxy.Create(type, typeof(Placeholder));
        placeholder.OnUse = () => IsPlaceholderUsed = true;
        return placeholder;
    }

    /// <summary>An <see cref="IState{T}"/> or similar that can be injected, but not used.</summary>
    [SuppressMessage("Performance", "CA1852", Justification = "DispatchProxy derives from it at run time.")]
    internal class Placeholder : DispatchProxy
    {
        public Action? OnUse { get; set; }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
        {
            OnUse?.Invoke();
            throw new InvalidOperationException($"{TypeNames.Of(targetMethod!.DeclaringType!)} cannot be used outside a request.");
        }
    }
}
