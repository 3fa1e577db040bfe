using System.Reflection;
using System.Runtime.ExceptionServices;
using Mesh.Invoking;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Hosting;

/// <summary>Decides at startup how the objects of a typed service are created, and checks that their dependencies can be resolved.</summary>
/// <param name="service">The service.</param>
/// <param name="provider">The root provider.</param>
/// <param name="warnings">Reports registrations that can't be used.</param>
internal sealed class DependencyCheck(ServiceClass service, IServiceProvider provider, StartupWarnings warnings)
{
    private string Name => service.Contract.Name;

    /// <summary>Returns the type under which the service is resolved from the container; null if Mesh calls its constructor.</summary>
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
                    await ReportIfOtherClassAsync(unused).ConfigureAwait(false);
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
            ReportIfOtherClass(implementation);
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
            return RejectSingleton(type);
        }

        var trial = await TryResolveAsync(scope => scope.GetRequiredService(type)).ConfigureAwait(false);
        if (trial.Exception is null)
        {
            ReportIfOtherClass(trial.Resolved);
            return trial.Resolved!.IsAssignableTo(service.Type) && (!capturesRequest || RejectSingleton(type));
        }

        if (isTheService && trial.IsPlaceholderUsed)
        {
            warnings.OnCheckSkipped(Name, type, trial.Exception);
            return true;
        }

        var remedy = isTheService
            ? "Correct or remove the registration."
            : $"If the registration is meant to create the service, register {TypeNames.Of(service.Type)} itself.";
        var why = $"resolving it at startup threw {trial.Exception.GetType().Name}: {trial.Exception.Message} {remedy}";
        warnings.OnRegistrationIgnored(Name, type, why, raisesAlarm: isTheService);
        return false;
    }

    private async Task ReportIfOtherClassAsync(ServiceDescriptor registration) => ReportIfOtherClass(
        GetImplementation(registration)
        ?? (await TryResolveAsync(scope => scope.GetRequiredService(registration.ServiceType)).ConfigureAwait(false)).Resolved);

    /// <summary>Raises no alarm, because the application may use the other class elsewhere, for example to wrap a client proxy.</summary>
    private void ReportIfOtherClass(Type? resolved)
    {
        if (resolved is not null && !resolved.IsAssignableTo(service.Type) && !resolved.IsAssignableTo(typeof(ContractProxy)))
        {
            var why = $"it returns {TypeNames.Of(resolved)}, but calls through Mesh always run on {TypeNames.Of(service.Type)}. "
                + "A decorator does not run for them. To run code around each call, add an incoming filter. If only your own code "
                + "resolves the registration, no action is needed.";
            warnings.OnRegistrationIgnored(Name, service.Contract.Type, why, raisesAlarm: false);
        }
    }

    private bool RejectSingleton(Type registered)
    {
        var why = $"it is a singleton, but {TypeNames.Of(service.Type)} needs the {TypeNames.Of(service.RequestTypes[0])} of each request. "
            + "Register it as scoped, or remove the registration.";
        warnings.OnRegistrationIgnored(Name, registered, why);
        return false;
    }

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

        warnings.OnCheckSkipped(Name, type, trial.Exception);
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
