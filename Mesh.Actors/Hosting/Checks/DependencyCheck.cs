using System.Reflection;
using System.Runtime.ExceptionServices;
using Mesh.Keys;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.Hosting;

/// <summary>Decides at startup how the objects of a typed service are created, and checks that their dependencies can be resolved.</summary>
/// <param name="service">The service.</param>
/// <param name="provider">The root provider.</param>
/// <param name="log">The node's log.</param>
internal sealed class DependencyCheck(ServiceClass service, IServiceProvider provider, ILogger log)
{
    private string Name => service.Contract.Name;

    /// <summary>Returns the type under which the service is resolved from the container; null if Mesh calls its constructor.</summary>
    /// <exception cref="UnusableRegistrationException">The container has a registration of the service that Mesh cannot use.</exception>
    /// <exception cref="Exception">Whatever the container or a dependency throws.</exception>
    public async Task<Type?> RunAsync()
    {
        if (service.Fake is not null)
        {
            return null;
        }

        foreach (var feature in service.Features.All)
        {
            if (feature.CheckRegistrations(service.Parameters, provider) is { } error)
            {
                throw new InvalidOperationException(error);
            }
        }

        var registrations = provider.GetRequiredService<ServiceRegistrations>();
        foreach (var type in new[] { service.Type, service.Contract.Type })
        {
            if (registrations.Find(type) is { } registration && await CanUseAsync(registration).ConfigureAwait(false))
            {
                if (registration.Lifetime != ServiceLifetime.Singleton)
                {
                    service.AssumeCalls();
                }

                if (type == service.Type && registrations.Find(service.Contract.Type) is { } unused)
                {
                    await CheckOtherClassAsync(unused).ConfigureAwait(false);
                }

                return type;
            }
        }

        // Any dependency that lives in the request's scope may resolve IMesh, even in the middle of a method.
        if (service.ProvidedParameters.Any(parameter => !registrations.IsSingleton(parameter.ParameterType)))
        {
            service.AssumeCalls();
        }

        foreach (var parameter in service.ProvidedParameters.Where(parameter => !parameter.HasDefaultValue))
        {
            await CheckAsync(parameter).ConfigureAwait(false);
        }

        return null;
    }

    /// <summary>The container has no registration for a generic type, such as a state, that no service declares.</summary>
    private bool IsAboutRequestType(Exception exception) => exception is InvalidOperationException
        && service.Features.Bindings.Any(binding => binding is { Type.IsGenericTypeDefinition: true, BelongsToOneCall: true }
            && exception.Message.Contains(binding.Type.FullName!, StringComparison.Ordinal));

    private static Type? GetImplementation(ServiceDescriptor registration) =>
        registration.ImplementationType ?? registration.ImplementationInstance?.GetType();

    private async Task<bool> CanUseAsync(ServiceDescriptor registration)
    {
        var type = registration.ServiceType;
        var isSingleton = registration.Lifetime == ServiceLifetime.Singleton;
        var implementation = GetImplementation(registration);
        if (implementation is not null && !implementation.IsAssignableTo(service.Type))
        {
            CheckOtherClass(implementation);
            return false;
        }

        if (implementation == service.Type && !isSingleton)
        {
            return false; // the same as calling the constructor
        }

        // A factory that is registered for the contract may return the service, or a client proxy that calls it.
        var isTheService = type == service.Type || implementation is not null;
        var capturesRequest = isSingleton && !service.RequestTypes.IsEmpty;
        if (isTheService && capturesRequest)
        {
            throw RefuseSingleton(type);
        }

        var trial = await TryResolveAsync(scope => scope.GetRequiredService(type)).ConfigureAwait(false);
        if (trial.Exception is null)
        {
            CheckOtherClass(trial.Resolved);
            var isUsable = trial.Resolved!.IsAssignableTo(service.Type);
            return isUsable && capturesRequest ? throw RefuseSingleton(type) : isUsable;
        }

        if (isTheService && trial.IsPlaceholderUsed)
        {
            LogSkipped(type, trial.Exception);
            return true;
        }

        if (isTheService)
        {
            throw new UnusableRegistrationException(type, trial.Exception);
        }

        log.RegistrationIgnored(
            Name,
            TypeNames.Of(type),
            $"resolving it at startup threw {trial.Exception.GetType().Name}: {trial.Exception.Message} If the registration is meant to "
            + $"create the service, register {TypeNames.Of(service.Type)} itself.");
        return false;
    }

    private async Task CheckOtherClassAsync(ServiceDescriptor registration) => CheckOtherClass(
        GetImplementation(registration)
        ?? (await TryResolveAsync(scope => scope.GetRequiredService(registration.ServiceType)).ConfigureAwait(false)).Resolved);

    /// <summary>Refuses a decorator of the service. The application may use any other class elsewhere, for example to wrap a client proxy.</summary>
    private void CheckOtherClass(Type? resolved)
    {
        if (resolved is null || resolved.IsAssignableTo(service.Type) || resolved.IsAssignableTo(typeof(ContractProxy)))
        {
            return;
        }

        var why = $"it returns {TypeNames.Of(resolved)}, but calls through Mesh always run on {TypeNames.Of(service.Type)}. "
            + "To run code around each call, add an incoming filter.";
        if (DecoratesService(resolved))
        {
            throw new UnusableRegistrationException(
                service.Contract.Type, $"{why} If only your own code uses the decorator, register it under its own type.");
        }

        log.RegistrationIgnored(Name, TypeNames.Of(service.Contract.Type), $"{why} If only your own code resolves the registration, no action is needed.");
    }

    /// <summary>Whether a class takes the service's class, or takes the contract while the container has the class ready to be wrapped.</summary>
    private bool DecoratesService(Type other)
    {
        Type[] taken = [.. other.GetConstructors().SelectMany(constructor => constructor.GetParameters()).Select(parameter => parameter.ParameterType)];
        return taken.Contains(service.Type)
            || (taken.Contains(service.Contract.Type) && provider.GetRequiredService<ServiceRegistrations>().HasInnerRegistration(service.Type));
    }

    private UnusableRegistrationException RefuseSingleton(Type registered) => new(
        registered,
        $"it is a singleton, but {TypeNames.Of(service.Type)} needs the {TypeNames.Of(service.RequestTypes[0])} of each request. "
        + "Register it as scoped, or remove the registration.");

    private void LogSkipped(Type dependency, Exception exception) =>
        log.DependencyNotChecked(TypeNames.Of(dependency), Name, StartupRequest.Key, $"{exception.GetType().Name}: {exception.Message}");

    private async Task CheckAsync(ParameterInfo parameter)
    {
        var type = parameter.ParameterType;
        var keyed = parameter.GetCustomAttribute<FromKeyedServicesAttribute>(inherit: false);
        var trial = await TryResolveAsync(scope => keyed is null ? scope.GetRequiredService(type) : scope.GetRequiredKeyedService(type, keyed.Key))
            .ConfigureAwait(false);
        if (trial.Exception is null)
        {
            return;
        }

        if (IsAboutRequestType(trial.Exception))
        {
            throw new InvalidOperationException($"{trial.Exception.Message} {service.DeclarationRemedy}", trial.Exception);
        }

        if (!trial.IsPlaceholderUsed)
        {
            ExceptionDispatchInfo.Throw(trial.Exception);
        }

        LogSkipped(type, trial.Exception);
    }

    /// <summary>Uses a new scope each time, so that a placeholder in one dependency does not excuse the failure of another.</summary>
    private async Task<Trial> TryResolveAsync(Func<IServiceProvider, object> resolve)
    {
        var request = new StartupRequest(service);
        var scope = provider.CreateAsyncScope();
        try
        {
            await using (scope.ConfigureAwait(false))
            {
                scope.ServiceProvider.GetRequiredService<RequestScope>().Request = request;
                return new(resolve(scope.ServiceProvider).GetType(), Exception: null, request.IsPlaceholderUsed);
            }
        }
        catch (Exception exception) // constructors and factories may throw anything
        {
            return new(Resolved: null, exception, request.IsPlaceholderUsed);
        }
    }

    private readonly record struct Trial(Type? Resolved, Exception? Exception, bool IsPlaceholderUsed);
}
