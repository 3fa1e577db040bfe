using Mesh.TypedServices;

namespace Mesh.Hosting;

/// <summary>The container has a registration for a service that Mesh would have to ignore.</summary>
/// <param name="registered">The registered type.</param>
/// <param name="why">The cause and the remedy.</param>
internal sealed class UnusableRegistrationException(Type registered, string why)
    : Exception($"Mesh cannot use the registration of {TypeNames.Of(registered)}, because {why}")
{
    /// <summary>Creates the exception for a registration that has thrown.</summary>
    public UnusableRegistrationException(Type registered, Exception cause)
        : this(registered, $"resolving it at startup threw {cause.GetType().Name}: {cause.Message} Correct or remove the registration.")
    {
    }
}
