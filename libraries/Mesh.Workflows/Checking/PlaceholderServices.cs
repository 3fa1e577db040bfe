using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.Workflows;

/// <summary>Supplies the dependencies of a workflow whose steps never run.</summary>
/// <param name="real">Supplies those that are needed; null if there are none.</param>
internal sealed class PlaceholderServices(IServiceProvider? real) : IKeyedServiceProvider
{
    public object? GetService(Type serviceType) => serviceType == typeof(IServiceScopeFactory) || serviceType == typeof(ILoggerFactory)
        ? null
        : real?.GetService(serviceType) ?? CreatePlaceholder(serviceType);

    public object? GetKeyedService(Type serviceType, object? serviceKey) =>
        (real as IKeyedServiceProvider)?.GetKeyedService(serviceType, serviceKey) ?? CreatePlaceholder(serviceType);

    public object GetRequiredKeyedService(Type serviceType, object? serviceKey) => GetKeyedService(serviceType, serviceKey)
        ?? throw new InvalidOperationException($"Pass a service provider that has {TypeNames.Of(serviceType)} to WorkflowCheck.Replay.");

    [SuppressMessage("Usage", "CA1816", Justification = "A finalizer must not run for an object whose constructor has not run.")]
    private static object? CreatePlaceholder(Type type)
    {
        if (type.IsInterface)
        {
            return new Placeholder(type);
        }

        if (type == typeof(TimeProvider))
        {
            return TimeProvider.System;
        }

        if (type.IsAbstract || type.IsArray || type == typeof(string) || type.IsAssignableTo(typeof(Delegate)))
        {
            return null;
        }

        var placeholder = RuntimeHelpers.GetUninitializedObject(type);
        GC.SuppressFinalize(placeholder);
        return placeholder;
    }

    /// <summary>Can be cast to an interface, and throws when one of its members is used.</summary>
    /// <remarks><c>DispatchProxy</c> cannot implement a public interface with an internal type argument, such as many <c>IOptions</c>.</remarks>
    private sealed class Placeholder(Type contract) : IDynamicInterfaceCastable
    {
        public bool IsInterfaceImplemented(RuntimeTypeHandle interfaceType, bool throwIfNotImplemented) =>
            contract.IsAssignableTo(Type.GetTypeFromHandle(interfaceType));

        public RuntimeTypeHandle GetInterfaceImplementation(RuntimeTypeHandle interfaceType) => throw new InvalidOperationException(
            $"The workflow uses {TypeNames.Of(contract)} outside a step. Pass a service provider that has it to WorkflowCheck.Replay.");
    }
}
