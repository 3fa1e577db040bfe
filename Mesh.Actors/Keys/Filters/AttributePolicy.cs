using Mesh.TypedServices;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Mvc.Filters;

namespace Mesh.Keys;

/// <summary>Combines authorization attributes into a policy, by the rules of ASP.NET Core's authorization middleware.</summary>
internal static class AttributePolicy
{
    /// <summary>Whether an attribute restricts access.</summary>
    public static bool Restricts(object attribute) => attribute is IAuthorizeData or IAuthorizationRequirementData;

    /// <summary>Returns the cause and the remedy for each attribute that is an authorization filter of MVC, which Mesh cannot run.</summary>
    /// <param name="attributes">The attributes.</param>
    /// <param name="target">The name of what has the attributes.</param>
    public static IEnumerable<string> FindMvcFilters(IEnumerable<object> attributes, string target) => attributes
        .OfType<IFilterMetadata>()
        .Where(IsAuthorizationFilter)
        .Select(filter => $"{TypeNames.Of(filter.GetType())} on {target} is an authorization filter of MVC, which runs only for controllers. "
            + "Use [Authorize] with a policy, or check the caller in an IMeshFilter.");

    /// <summary>Whether a caller must pass a policy.</summary>
    public static bool IsRequired(IReadOnlyList<object> attributes)
    {
        var isRestricted = false;
        for (var i = 0; i < attributes.Count; i++)
        {
            if (attributes[i] is IAllowAnonymous)
            {
                return false;
            }

            isRestricted |= Restricts(attributes[i]);
        }

        return isRestricted;
    }

    /// <summary>Returns the policy. Without <c>[Authorize]</c>, the requirements are added to the application's fallback policy.</summary>
    /// <exception cref="InvalidOperationException">A named policy does not exist, or the attributes have no requirement at all.</exception>
    public static async ValueTask<AuthorizationPolicy> CombineAsync(IAuthorizationPolicyProvider policies, IReadOnlyList<object> attributes)
    {
        var policy = await AuthorizationPolicy.CombineAsync(policies, attributes.OfType<IAuthorizeData>()).ConfigureAwait(false);
        var requirements = attributes.OfType<IAuthorizationRequirementData>().SelectMany(data => data.GetRequirements()).ToArray();
        return policy is not null && requirements.Length == 0
            ? policy
            : new([.. policy?.Requirements ?? [], .. requirements], policy?.AuthenticationSchemes ?? []);
    }

    private static bool IsAuthorizationFilter(IFilterMetadata filter)
    {
        var type = filter switch
        {
            TypeFilterAttribute created => created.ImplementationType,
            ServiceFilterAttribute resolved => resolved.ServiceType,
            _ => filter.GetType(),
        };
        return type.IsAssignableTo(typeof(IAuthorizationFilter))
            || type.IsAssignableTo(typeof(IAsyncAuthorizationFilter));
    }
}
