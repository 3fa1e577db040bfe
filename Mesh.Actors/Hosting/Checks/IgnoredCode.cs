using System.Reflection;
using Mesh.Keys;
using Mesh.TypedServices;
using Microsoft.AspNetCore.Authorization;

namespace Mesh.Hosting;

/// <summary>Finds the attributes, hooks and failure handlers of a service that can have no effect on any node.</summary>
internal static class IgnoredCode
{
    /// <summary>Returns the cause and the remedy for each finding in a typed service.</summary>
    public static IEnumerable<string> Find(ServiceClass service) => service.Fake is null
        ? [
            .. FindIgnoredAttributes(service), .. FindIgnoredAuthorization(service), .. MethodOptions.FindIgnored(service),
            .. IgnoredHooks.Find(service.Type), .. FindIgnoredHandler(service),
        ]
        : [];

    /// <summary>Returns the cause and the remedy for each finding in a byte-level service.</summary>
    public static IEnumerable<string> Find(Type service)
    {
        if (service.IsAssignableTo(typeof(IKeyLifecycle)))
        {
            yield return $"{TypeNames.Of(service)} implements IKeyLifecycle, which only typed services support. Remove the interface. In "
                + "a KeyedActor, override OnActivate and OnDeactivate.";
        }

        if (service.IsAssignableTo(typeof(IFailedMessageHandler)))
        {
            yield return $"{TypeNames.Of(service)} implements IFailedMessageHandler, which only typed services support. Remove the interface.";
        }
    }

    private static IEnumerable<string> FindIgnoredHandler(ServiceClass service)
    {
        if (!service.HandlesFailures && service.Type.GetMethods().Any(method =>
            method.Name == nameof(IFailedMessageHandler.TryHandleAsync) && method.GetParameters() is [var first, ..]
            && first.ParameterType == typeof(FailedMessage)))
        {
            yield return $"{TypeNames.Of(service.Type)} has TryHandleAsync, but not the interface. Add IFailedMessageHandler to the class.";
        }
    }

    private static IEnumerable<string> FindIgnoredAuthorization(ServiceClass service)
    {
        var methods = service.Contract.Methods;
        var overridden = methods.Where(method => IsRestrictionOverridden(service, method)).Select(method => method.Name).ToArray();
        if (overridden.Length > 0)
        {
            yield return $"[AllowAnonymous] on {TypeNames.Of(service.Type)}, its base class or its contract overrides [Authorize] for "
                + $"{string.Join(", ", overridden)}. Put [AllowAnonymous] only on the methods that every user may call.";
        }

        var attributes = methods.SelectMany(method => service.GetAttributes(method));
        foreach (var finding in AttributePolicy.FindMvcFilters(attributes, $"{TypeNames.Of(service.Type)} or its methods").Distinct())
        {
            yield return finding;
        }
    }

    /// <summary>Whether the most specific access rule of a method restricts it, and a more general <c>[AllowAnonymous]</c> opens it.</summary>
    private static bool IsRestrictionOverridden(ServiceClass service, ContractMethod method)
    {
        MemberInfo?[] places = [service.FindImplementation(method), method.Info, service.MethodBodies.GetValueOrDefault(method.Name), service.Type];
        var nearest = places.Select(place => place?.GetCustomAttributes(inherit: false) ?? []).FirstOrDefault(AccessRule.IsDeclared);
        return nearest is not null && AttributePolicy.IsRequired(nearest) && service.GetAttributes(method).OfType<IAllowAnonymous>().Any();
    }

    private static IEnumerable<string> FindIgnoredAttributes(ServiceClass service)
    {
        var contract = service.Contract.Type;
        var methods = service.Contract.Methods.Select(method => (Method: method, Implementation: service.FindImplementation(method))).ToArray();
        foreach (var (method, implementation) in methods)
        {
            var (declared, implemented) = (Describe(method.Info), Describe(implementation));
            if (!method.IsReadOnly && implementation.IsDefined(typeof(ReadOnlyAttribute)))
            {
                yield return $"[ReadOnly] is on {implemented}. Move it to {declared}.";
            }

            if (implementation.GetCustomAttribute<MeshMethodAttribute>() is { } named
                && !named.OtherNames.Append(named.Name).All(name => method.Names.Contains(name, StringComparer.OrdinalIgnoreCase)))
            {
                yield return $"[MeshMethod] is on {implemented}. Move it to {declared}.";
            }

            if (!method.IsReadOnly && method.Info.GetCustomAttribute<System.ComponentModel.ReadOnlyAttribute>() is { IsReadOnly: true })
            {
                yield return $"the [ReadOnly] of System.ComponentModel is on {declared}. Use Mesh.ReadOnlyAttribute.";
            }
        }

        if (!contract.IsDefined(typeof(MeshFormatAttribute), inherit: false))
        {
            // An interface that is itself a contract uses its attribute.
            foreach (var inherited in contract.GetInterfaces().Where(type =>
                type.IsDefined(typeof(MeshFormatAttribute), inherit: false) && !type.IsDefined(typeof(MeshServiceAttribute), inherit: false)))
            {
                yield return $"the format attribute of {TypeNames.Of(inherited)} is not inherited. Remove it, or add it to {TypeNames.Of(contract)}.";
            }
        }
    }

    private static string Describe(MethodInfo method) => $"{TypeNames.Of(method.DeclaringType!)}.{method.Name}";
}
