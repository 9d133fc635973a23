# What `buf lint` and `buf breaking` check in .ci/run.
version: v2
lint:
  use:
    - STANDARD
  # Calls return the resource itself and share messages, as in Google's API guidelines, and released names stay.
  except:
    - RPC_REQUEST_RESPONSE_UNIQUE
    - RPC_REQUEST_STANDARD_NAME
    - RPC_RESPONSE_STANDARD_NAME
breaking:
  use:
    - FILE
