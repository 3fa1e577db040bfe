using System.Security.Claims;
using Mesh.Identity;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Authorization.Policy;
using Microsoft.AspNetCore.DataProtection;

namespace Mesh.Gateway.Dashboard.Access;

/// <summary>The names of the application's authorization policies that grant the dashboard's roles. At least one name is not null.</summary>
internal sealed class DashboardPolicies(string? viewerPolicy, string? operatorPolicy)
{
    /// <summary>The application's key ring, which its replicas share for their login; null if the application has none.</summary>
    internal IDataProtectionProvider? KeyRing { get; init; }

    /// <summary>Identifies the application in its key ring, so it is the same on all replicas.</summary>
    internal string? ApplicationId { get; init; }

    /// <summary>Throws if the application lacks one of the policies.</summary>
    internal void Validate(IServiceProvider host)
    {
        // Endpoints are mapped synchronously. The standard provider returns completed tasks.
        var provider = host.GetService<IAuthorizationPolicyProvider>();
        var unknown = new[] { viewerPolicy, operatorPolicy }.OfType<string>().Distinct()
            .Where(name => provider?.GetPolicyAsync(name).GetAwaiter().GetResult() is null)
            .ToArray();
        if (unknown.Length > 0)
        {
            throw CreateUnknownPolicyError(unknown);
        }
    }

    /// <summary>Returns the highest role of the user of the application's request, or else the refusal.</summary>
    internal async Task<PolicyDecision> DecideAsync(HttpContext host)
    {
        var asOperator = operatorPolicy is null ? null : await EvaluateAsync(host, operatorPolicy, AccessScope.Operator);
        if (viewerPolicy is null || asOperator is { Result.Succeeded: true })
        {
            return asOperator!;
        }

        // A user who has signed in with a scheme of either policy is not asked to sign in again.
        var asViewer = await EvaluateAsync(host, viewerPolicy, AccessScope.Read);
        return asViewer.Result.Challenged && asOperator is { Result.Forbidden: true } ? asOperator : asViewer;
    }

    private static async Task<PolicyDecision> EvaluateAsync(HttpContext host, string name, string scope)
    {
        var named = await host.RequestServices.GetRequiredService<IAuthorizationPolicyProvider>().GetPolicyAsync(name)
            ?? throw CreateUnknownPolicyError([name]);
        var policy = new AuthorizationPolicyBuilder(named).RequireAuthenticatedUser().Build();
        var evaluator = host.RequestServices.GetRequiredService<IPolicyEvaluator>();
        var originalUser = host.User;
        try
        {
            var authentication = await evaluator.AuthenticateAsync(policy, host);
            var result = await evaluator.AuthorizeAsync(policy, authentication, host, resource: host);
            return new(policy, result, host.User, scope);
        }
        finally
        {
            host.User = originalUser; // a policy with its own schemes replaces the user, whom the other policy must not see
        }
    }

    private static InvalidOperationException CreateUnknownPolicyError(string[] names) => new(
        $"WithDashboardPolicies found no authorization policy named \"{string.Join("\" or \"", names)}\". "
        + "Correct the name, or register the policy with AddAuthorizationBuilder().AddPolicy.");
}

/// <summary>The result of a policy for the user of the policy's schemes. The user gets the scope only if the result is a success.</summary>
internal sealed record PolicyDecision(AuthorizationPolicy Policy, PolicyAuthorizationResult Result, ClaimsPrincipal User, string Scope);
