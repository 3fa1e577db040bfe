using System.Collections.Immutable;
using System.Reflection;
using System.Text.Json;

namespace Mesh.Keys;

/// <summary>Provides constructor parameters that belong to one method call, such as state, messages or timers. Thread-safe.</summary>
internal interface IKeyFeature
{
    /// <summary>The types of parameters that the feature provides.</summary>
    IEnumerable<ParameterBinding> Bindings { get; }

    /// <summary>Returns an error for each problem with a service's parameters. Called at startup for every service.</summary>
    IEnumerable<string> Validate(ServiceParameters service) => [];

    /// <summary>
    /// Returns what a service's parameters lack in the complete container; null for nothing. Called at startup for every service.
    /// </summary>
    string? CheckRegistrations(ServiceParameters service, IServiceProvider services) => null;

    /// <summary>Called when a method clears its state, even if the service takes none of the feature's parameters.</summary>
    void OnStateCleared(UnitOfWork work)
    {
    }

    /// <summary>Called after <see cref="OnStateCleared"/> when a method deletes its key.</summary>
    void OnKeyDeleted(UnitOfWork work)
    {
    }
}

/// <summary>The parameters that features provide to a service.</summary>
/// <param name="Class">The service's class.</param>
/// <param name="All">The parameters of its constructor, followed by those of its dependencies.</param>
/// <param name="Json">The JSON options for its types.</param>
internal sealed record ServiceParameters(Type Class, ImmutableArray<ParameterInfo> All, JsonSerializerOptions Json);
