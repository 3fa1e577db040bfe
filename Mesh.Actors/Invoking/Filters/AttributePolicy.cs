using Microsoft.AspNetCore.Authorization;

namespace Mesh.Invoking;

/// <summary>Combines authorization attributes into a policy, by the rules of ASP.NET Core's authorization middleware.</summary>
internal static class AttributePolicy
{
    /// <summary>Whether an attribute restricts access.</summary>
    public static bool Restricts(object attribute) => attribute is IAuthorizeData or IAuthorizationRequirementData;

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
}
