using System.Reflection;
using Mesh.Broadcasting;
using Mesh.Capabilities;
using Mesh.Configuration;
using Mesh.Invoking;
using Mesh.Telemetry;
using Mesh.TypedServices;

namespace Mesh.Hosting;

/// <summary>Reports registrations, attributes and settings of services that are accepted, but have no effect.</summary>
/// <remarks>They are warnings and not errors, because applications that have them must still start.</remarks>
/// <param name="node">The node's log and alarms.</param>
internal sealed class StartupWarnings(NodeContext node)
{
    /// <summary>Reports that Mesh creates a service itself, although the container has a registration for it.</summary>
    /// <param name="service">The service's name.</param>
    /// <param name="registered">The registered type.</param>
    /// <param name="why">The cause and the remedy.</param>
    /// <param name="raisesAlarm">False if the registration may be meant for something else, such as a client proxy.</param>
    public void OnRegistrationIgnored(string service, Type registered, string why, bool raisesAlarm = true)
    {
        node.Log.RegistrationIgnored(service, TypeNames.Of(registered), why);
        if (raisesAlarm)
        {
            node.Alarms.Raise("registration-ignored", service, $"The registration of {TypeNames.Of(registered)} has no effect: {why}");
        }
    }

    /// <summary>Reports that a dependency failed with the placeholders that stand in for a request at startup.</summary>
    public void OnCheckSkipped(string service, Type dependency, Exception exception) => node.Log.DependencyNotChecked(
        TypeNames.Of(dependency), service, StartupRequest.Key, $"{exception.GetType().Name}: {exception.Message}");

    /// <summary>Checks the classes and attributes of this node's services. See <see cref="IneffectiveSettings"/> for other settings.</summary>
    public void Check(MeshOptions options, TypedServiceSet typed, Deployment deployment)
    {
        var classes = typed.Contracts.Select(contract => typed.Find(contract.Name)!.Class).Where(service => service.Fake is null).ToArray();
        foreach (var shared in classes.Where(service => service.StateType is not null).GroupBy(service => service.Type))
        {
            if (shared.DistinctBy(service => service.Contract.Type).Count() > 1) // several names for one contract are intended
            {
                node.Log.ClassAddedTwice(TypeNames.Of(shared.Key), string.Join(" and ", shared.Select(one => $"'{one.Contract.Name}'")));
            }
        }

        foreach (var service in classes)
        {
            var receivesMessages = options.DefinitionOf(service.Contract.Name).ReceivesMessages;
            CheckFailureHandler(service, receivesMessages);
            var implementations = classes.SelectMany(other => other.Contract.Methods.Where(method => !method.IsSystem).Select(other.FindImplementation));
            foreach (var why in FindIgnoredAttributes(service).Concat(MethodOptions.FindIgnored(service, receivesMessages, implementations)))
            {
                node.Log.AttributeIgnored(service.Contract.Name, why);
                node.Alarms.Raise("attribute-ignored", service.Contract.Name, $"An attribute has no effect: {why}");
            }

            foreach (var why in IgnoredHooks.Find(service.Type))
            {
                OnHookIgnored(service.Contract.Name, why);
            }
        }

        foreach (var service in options.Services.Where(service => service.Type is not null && service.Name != TopicKey.Service))
        {
            var (typePath, added) = ($"mesh.services.{service.Name}.type", ServiceClass.GetUserClass(service.Type!));
            if (deployment.Hocon.HasPath(typePath) && ServiceTypes.Find(deployment.Hocon.GetString(typePath)).Type != added)
            {
                node.Log.SettingHasNoEffect(typePath, $"the application adds {TypeNames.Of(added)} under that name. Remove one of the two.");
            }

            if (added == service.Type && added.IsAssignableTo(typeof(IKeyLifecycle)))
            {
                OnHookIgnored(
                    service.Name,
                    $"{TypeNames.Of(added)} implements IKeyLifecycle, which only typed services support. Remove the interface. In "
                    + "a KeyedActor, override OnActivate and OnDeactivate.");
            }

            if (added == service.Type && added.IsAssignableTo(typeof(IFailedMessageHandler)))
            {
                OnFailureHandlerIgnored(service.Name, $"{TypeNames.Of(added)} is not a typed service. Remove IFailedMessageHandler.");
            }
        }
    }

    private void CheckFailureHandler(ServiceClass service, bool receivesMessages)
    {
        var (name, type) = (service.Contract.Name, TypeNames.Of(service.Type));
        if (service.HandlesFailures && !receivesMessages)
        {
            OnFailureHandlerIgnored(name, $"the messages of {type} are not in a store. Configure a store, or remove IFailedMessageHandler.");
        }
        else if (!service.HandlesFailures && service.Type.GetMethods().Any(method =>
            method.Name == nameof(IFailedMessageHandler.TryHandleAsync) && method.GetParameters() is [var first, ..]
            && first.ParameterType == typeof(FailedMessage)))
        {
            OnFailureHandlerIgnored(name, $"{type} has TryHandleAsync, but not the interface. Add IFailedMessageHandler to the class.");
        }
    }

    private void OnFailureHandlerIgnored(string service, string why)
    {
        node.Log.FailureHandlerIgnored(service, why);
        node.Alarms.Raise("hook-ignored", service, $"A failure handler never runs: {why}");
    }

    private void OnHookIgnored(string service, string why)
    {
        node.Log.HookIgnored(service, why);
        node.Alarms.Raise("hook-ignored", service, $"An activation hook never runs: {why}");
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
            foreach (var inherited in contract.GetInterfaces().Where(type => type.IsDefined(typeof(MeshFormatAttribute), inherit: false)))
            {
                yield return $"the format attribute of {TypeNames.Of(inherited)} is not inherited. Add it to {TypeNames.Of(contract)}.";
            }
        }
    }

    private static string Describe(MethodInfo method) => $"{TypeNames.Of(method.DeclaringType!)}.{method.Name}";
}
