using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text;
using Mesh.Contracts;

namespace Mesh;

/// <summary>Identifies a keyed actor. Mesh passes this context to the actor before the first request.</summary>
/// <param name="Service">The service that the actor belongs to.</param>
/// <param name="Key">The actor's key.</param>
/// <param name="Term">See <see cref="Request.Term"/>.</param>
public readonly record struct ActivationContext(string Service, string Key, long Term)
{
    private readonly long _term = Term;

    /// <summary>See <see cref="Request.Term"/>.</summary>
    public long Term { get => RunningCall.CheckTerm(_term); init => _term = value; }

    /// <summary>The generated method would read <see cref="Term"/>, which can throw.</summary>
    [SuppressMessage("CodeQuality", "IDE0051", Justification = "The generated ToString calls this method.")]
    private bool PrintMembers(StringBuilder builder)
    {
        builder.Append(CultureInfo.InvariantCulture, $"Service = {Service}, Key = {Key}, Term = {_term}");
        return true;
    }
}
