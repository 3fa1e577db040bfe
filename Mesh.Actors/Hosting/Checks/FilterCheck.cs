using Mesh.Background;
using Mesh.Configuration;
using Mesh.Keys;
using Microsoft.AspNetCore.Authorization;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Hosting;

/// <summary>Creates a node's filters at startup, and checks that the policies of its services exist and its schedules can run.</summary>
internal static class FilterCheck
{
    /// <summary>Returns an error for each problem.</summary>
    public static async Task<IReadOnlyList<string>> RunAsync(IServiceProvider provider)
    {
        try
        {
            var pipeline = provider.GetRequiredService<CallPipeline>();
            _ = (pipeline.Incoming, pipeline.Outgoing);
            if (provider.GetRequiredService<TypedServiceSet>().All.Any(service => service.Class.HasProtectedMethods()))
            {
                _ = pipeline.Authorization;
            }
        }
        catch (Exception exception) // constructors may throw anything
        {
            return [$"Cannot create a filter: {exception.Message}"];
        }

        return [.. await ValidatePoliciesAsync(provider).ConfigureAwait(false), .. ValidateSchedules(provider)];
    }

    private static IEnumerable<string> ValidateSchedules(IServiceProvider provider)
    {
        var (keys, now) = (provider.GetRequiredService<RunKeys>(), provider.GetRequiredService<TimeProvider>().GetUtcNow());
        return provider.GetRequiredService<MeshOptions>().Schedules
            .Select(schedule => keys.FindMissingCaller(schedule.Key, schedule.Value, now))
            .OfType<string>();
    }

    private static async Task<IReadOnlyList<string>> ValidatePoliciesAsync(IServiceProvider provider)
    {
        var uses =
            from service in provider.GetRequiredService<TypedServiceSet>().All
            from method in service.Contract.Methods
            from attribute in service.Class.GetAttributes(method).OfType<IAuthorizeData>()
            select (Service: service.Contract.Name, attribute.Policy);
        var errors = new List<string>();
        foreach (var (service, policy) in uses.Distinct())
        {
            if (!string.IsNullOrWhiteSpace(policy)
                && await provider.GetRequiredService<IAuthorizationPolicyProvider>().GetPolicyAsync(policy).ConfigureAwait(false) is null)
            {
                errors.Add($"The service '{service}' uses the authorization policy '{policy}', which does not exist. Add the policy with "
                    + "services.AddAuthorizationBuilder().AddPolicy.");
            }
        }

        return errors;
    }
}
